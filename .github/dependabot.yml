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
      # See its version in pom.xml.
      - dependency-name: "net.jqwik:*"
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
