apiVersion: v2
name: bailiwick
description: The vaults and edges of a Bailiwick cluster, which join their organisation with its bundle.
version: 1.7.0
kubeVersion: ">=1.30.0-0"
