name: Feature request
description: Something that the library or its documentation lacks
labels: [enhancement]
body:
  - type: textarea
    id: need
    attributes:
      label: What does your application need to do?
      description: Also describe how you solve the problem today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: How would you like to do it?
      description: Sketch the code or the properties. What should happen when an instance crashes, or the quorum is lost?
