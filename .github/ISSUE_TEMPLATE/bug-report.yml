name: Bug report
description: Something does not work as documented
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        `docs/troubleshooting.md` explains many error messages. Please report vulnerabilities privately, as described in `SECURITY.md`.
        Remove secrets from everything that you paste. Do not attach backups or data directories, because they contain all stored values.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the steps to reproduce the problem, and mention any restart, deployment or failure that preceded it.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: List the versions of this library, Spring Boot, Java and the operating system.
    validations:
      required: true
  - type: textarea
    id: cluster
    attributes:
      label: Your cluster
      description: Describe how many servers and clients you have and where they run, and include your `submarine.*` properties.
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Logs and status
      description: If possible, include the logs of all servers and the responses of `/actuator/health` and `/actuator/cluster/submarine-server/servers`.
      render: text
