name: Bug report
description: Something does not work as documented
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        `docs/troubleshooting.md` explains many messages. Report a vulnerability in private, as `SECURITY.md` says.
        Remove secrets from what you paste. Attach no backup or data directory: they contain all stored values.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the steps to repeat it, and any restart, deployment or failure before it.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of this library, Spring Boot, Java and the operating system.
    validations:
      required: true
  - type: textarea
    id: cluster
    attributes:
      label: Your cluster
      description: How many servers and clients, where they run, and your `submarine.*` properties.
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Logs and status
      description: From all servers if possible, with the answers of `/actuator/health` and `/actuator/cluster/submarine-server/peers`.
      render: text
