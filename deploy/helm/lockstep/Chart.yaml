apiVersion: v2
name: lockstep
description: A Byzantine fault-tolerant group of Lockstep replicas. docs/operate/kubernetes.md has the steps.
version: 0.7.0
kubeVersion: ">=1.28.0-0"
