version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
        # These decide replicated results or stored bytes, so each update gets its own review.
        exclude-patterns: ["run.endive:*", "com.h2database:*", "com.github.jsqlparser:*", "org.rocksdb:*"]
    ignore:
      # Later versions do not run on Java 17, or with the formatter that does.
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: com.puppycrawl.tools:checkstyle
      - dependency-name: com.diffplug.spotless:spotless-maven-plugin
      # jqwik needs JUnit 5.
      - dependency-name: "org.junit*"
        update-types: ["version-update:semver-major"]
      # Each major version has its own test module.
      - dependency-name: "org.springframework.boot:*"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /deploy/container
    schedule:
      interval: monthly
