apiVersion: v2
name: barnabas
description: A Kafka-compatible replicated log
type: application
version: 0.5.0-SNAPSHOT
appVersion: 0.5.0-SNAPSHOT
kubeVersion: ">=1.28.0-0"
keywords: [kafka, streaming]
