# The manual as a website: make site. The navigation comes from docs/README.md, through hooks.py.
site_name: Quorate
site_description: A Kubernetes operator that runs etcd, repairs it, and restores it to a point in time
site_url: !ENV SITE_URL
repo_url: !ENV SOURCE
edit_uri: edit/main/docs/
docs_dir: ../../docs
site_dir: ../../bin/site
exclude_docs: |
  *.go
  examples/
  testdata/
hooks: [hooks.py]

strict: true # every warning fails the build
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  custom_dir: overrides
  font: false # the default fonts come from Google
  favicon: logo.svg
  logo: logo.svg
  features:
    - content.action.edit
    - content.code.copy
    - navigation.footer
    - navigation.top
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light mode}
extra_css: [site.css]

plugins:
  - search:
      # Also split at dots and slashes, so that maxSize finds storage.maxSize.
      separator: '[\s\-,:=/.()\[\]"`]+'

markdown_extensions:
  - admonition
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the same anchors as on GitHub
  - pymdownx.highlight:
      pygments_lang_class: true # for site.css
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}
