version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /quick-start, /tutorial]
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    # A new line of Flowable or Spring Boot is a decision about what the jars support.
    ignore:
      - dependency-name: org.flowable:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: org.springframework.boot:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: net.jqwik:* # pom.xml says why
  - package-ecosystem: npm
    directories: [/console-tests, /site]
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
