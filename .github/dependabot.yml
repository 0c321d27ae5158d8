version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /docs/examples]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # Later versions of Error Prone do not run on JDK 17, and NullAway must match it.
      - dependency-name: com.google.errorprone:*
      - dependency-name: com.uber.nullaway:*
      # pom.xml has the reason.
      - dependency-name: com.diffplug.spotless:*
  - package-ecosystem: npm
    directories: [/.ci/lint, /tests/src/test/js, /docs/examples]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
