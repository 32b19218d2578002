# Where people find the project. To move it, change this file and run `make generate`: README, manual, messages and
# releases then name the new address.
SOURCE := https://github.com/quorate/quorate
# The registry from which README and manual install; registry.example stands for one of the reader's own.
PUBLISHED := registry.example/team

# What names them.
ADDRESSED := README.md SECURITY.md api charts config controllers docs internal test

.PHONY: addresses
addresses:
	@grep -rlE '/quorate/(blob|releases|security)|oci://|REGISTRY=' $(ADDRESSED) | xargs sed -i.addressed -E \
		-e 's#https://[a-z0-9.-]+/[A-Za-z0-9_./-]*quorate/(blob|releases|security)#$(SOURCE)/\1#g' \
		-e 's#^git clone https://[^ ]+#git clone $(SOURCE).git#' \
		-e 's#^(home: |sources: \[)https://[A-Za-z0-9_./-]+#\1$(SOURCE)#' \
		-e 's#oci://[a-z0-9.-]+[^ $$"`]*/charts#oci://$(PUBLISHED)/charts#g' \
		-e 's#REGISTRY=[a-z0-9.-]+\.[a-z0-9./-]+#REGISTRY=$(PUBLISHED)#g'
	@find . -name '*.addressed' -delete
