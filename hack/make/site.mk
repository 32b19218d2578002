##@ Website

#- SITE_URL: Where the website is published (default: the GitHub Pages address of the repository)
SITE_URL ?= $(shell sed -E 's|//github.com/([^/]+)/|//\1.github.io/|' <<< '$(SOURCE)')

SITE_TOOLS := $(QUORATE_CACHE)/tools/mkdocs-$(firstword $(shell cksum hack/site/environment.yaml))
SITE_PYTHON := $(SITE_TOOLS)/bin/python
MERMAID_VERSION := 13.0.0
MERMAID := $(QUORATE_CACHE)/tools/mermaid-$(MERMAID_VERSION)/mermaid.min.js
site_python = SOURCE=$(SOURCE) SITE_URL=$(SITE_URL) MERMAID=$(MERMAID) NO_MKDOCS_2_WARNING=1 $(SITE_PYTHON) -B

.PHONY: site
site: $(SITE_PYTHON) $(MERMAID) ## Build the manual as a website in bin/site, and fail on a broken link (needs micromamba)
	@$(site_python) -m mkdocs build --config-file hack/site/mkdocs.yaml

.PHONY: site-serve
site-serve: $(SITE_PYTHON) $(MERMAID) ## Serve the website on localhost, and rebuild it when a page changes
	@$(site_python) -m mkdocs serve --no-strict --config-file hack/site/mkdocs.yaml $(ARGS)

.PHONY: site-test
site-test: $(SITE_PYTHON) $(MERMAID) #- Test that building the website fails on broken links and unlisted pages
	@$(site_python) -m unittest discover --start-directory hack/site $(ARGS)

$(SITE_PYTHON):
	@command -v micromamba >/dev/null || { echo "install micromamba first: MkDocs comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(SITE_TOOLS) --file hack/site/environment.yaml

# The website serves its own copy. Otherwise the theme would load it from a CDN.
$(MERMAID): | $(SITE_PYTHON)
	mkdir -p $(@D)
	cd $(@D) && PATH="$(SITE_TOOLS)/bin:$$PATH" npm pack --loglevel=error mermaid@$(MERMAID_VERSION)
	tar -xzOf $(@D)/mermaid-$(MERMAID_VERSION).tgz package/dist/mermaid.min.js > $@
	rm $(@D)/mermaid-$(MERMAID_VERSION).tgz
