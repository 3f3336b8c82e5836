name: Something doesn't work
description: The launcher does something else than the documentation says, or than docker-entrypoint.sh did.
labels: [bug]
body:
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of `consul-launcher doctor` in the container
      description: It shows names, ids and addresses, but no secrets. If the container doesn't stay up, give the first 50 lines of its log instead. Read Consul's own lines there first, since they may quote your files and health checks.
      render: text
    validations:
      required: true
  - type: textarea
    id: plan
    attributes:
      label: Output of `consul-launcher plan`, with the arguments of your task definition
      render: text
  - type: input
    id: versions
    attributes:
      label: Versions of the launcher and of Consul, and where it runs
      placeholder: 0.13.0, Consul 1.21.2, ECS on EC2 with host networking
    validations:
      required: true
