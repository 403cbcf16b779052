<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.lockstep</groupId>
  <artifactId>${project.artifactId}</artifactId>
  <version>${earlier.version}</version>
  <packaging>pom</packaging>
  <distributionManagement>
    <relocation>
      <version>${project.version}</version>
    </relocation>
  </distributionManagement>
</project>
