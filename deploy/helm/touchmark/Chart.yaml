apiVersion: v2
name: touchmark
description: One Touchmark validator or follower
type: application
# The chart's own version. The node's version is the image's tag.
version: 0.12.0
kubeVersion: ">=1.27.0-0"
