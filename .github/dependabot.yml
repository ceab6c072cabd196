version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # These modules test particular versions of Spring Boot.
    exclude-paths:
      - src/test-ecosystem/**
    groups:
      patches:
        update-types: [patch]
    ignore:
      # The library depends on its internals: see docs/architecture.md.
      - dependency-name: com.alipay.sofa:jraft-core
      # The library is compiled for the oldest version that it supports.
      - dependency-name: com.google.protobuf:*
      # Their minor versions have to match, and are raised together by hand.
      - dependency-name: org.springframework.boot:*
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
      - dependency-name: org.springframework.cloud:*
        update-types: ['version-update:semver-major', 'version-update:semver-minor']

  - package-ecosystem: npm
    directories: [/src/lint, /src/website]
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
