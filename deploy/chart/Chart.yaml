apiVersion: v2
name: wedsync
description: Event gateway that delivers wedding events to vendor systems
type: application
# "make release" replaces both with the release version. appVersion is the default image tag.
version: 0.0.0
appVersion: latest
kubeVersion: ">=1.30.0-0" # for the preStop sleep action, because the image has no shell
