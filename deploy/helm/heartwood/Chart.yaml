apiVersion: v2
name: heartwood
description: A Redis-protocol server that replicates with Raft and keeps the history of its data
type: application
version: 0.13.0
appVersion: 0.13.0
# The image has no sleep program, so the preStop hook needs the kubelet's own sleep action.
kubeVersion: ">=1.30.0-0"
