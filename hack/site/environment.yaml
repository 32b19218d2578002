# What builds the website. The Makefile installs it with micromamba, and again whenever this file changes.
channels: [conda-forge]
dependencies:
  - python=3.12
  - mkdocs=1.6.1
  - mkdocs-material=9.7.6
  - markdown=3.11
  - pymdown-extensions=10.21
  - pygments=2.21.0
  - nodejs=26 # for npm, which has Mermaid
