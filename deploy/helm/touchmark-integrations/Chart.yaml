apiVersion: v2
name: touchmark-integrations
description: One Touchmark integration server
type: application
# The chart's own version. The server's version is the image's tag.
version: 0.12.0
kubeVersion: ">=1.27.0-0"
