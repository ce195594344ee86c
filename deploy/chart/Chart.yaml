apiVersion: v2
name: wedsync
description: Actor runtime that delivers wedding events to vendor systems
type: application
# "make release" replaces both with the release version. appVersion is the default image tag.
version: 1.9.0
appVersion: "1.9.0"
kubeVersion: ">=1.30.0-0" # for the preStop sleep action, because the image has no shell
