<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.lockstep</groupId>
    <artifactId>lockstep-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>

  <artifactId>lockstep-checks</artifactId>
  <packaging>pom</packaging>

  <name>Lockstep Checks</name>
  <description>Lint, nullness and API compatibility checks of all modules</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <checks.phase>verify</checks.phase>
    <checks.skip>false</checks.skip>
    <checks.target>slowest-tests</checks.target>
    <checks.began>${maven.build.timestamp}</checks.began>
  </properties>

  <!-- The class path of the checks. A module with main sources that none of these depends on is added here. -->
  <dependencies>
    <dependency>
      <groupId>dev.lockstep</groupId>
      <artifactId>lockstep-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.lockstep</groupId>
      <artifactId>lockstep-sql-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.lockstep</groupId>
      <artifactId>lockstep-fixtures</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>compile</scope>
    </dependency>
    <!-- So that their tests have ended when the slowest are listed. -->
    <dependency>
      <groupId>dev.lockstep</groupId>
      <artifactId>lockstep-system-tests</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.lockstep</groupId>
      <artifactId>lockstep-sql-tests</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <dependencies>
          <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_core</artifactId>
            <version>2.54.0</version>
          </dependency>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>14.6.0</version>
          </dependency>
          <dependency>
            <groupId>com.uber.nullaway</groupId>
            <artifactId>nullaway</artifactId>
            <version>0.14.4</version>
          </dependency>
          <dependency>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp</artifactId>
            <version>1.1.0</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>checks</id>
            <phase>${checks.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${checks.skip}</skip>
              <target>
                <property name="tools" refid="maven.plugin.classpath"/>
                <property name="modules" refid="maven.compile.classpath"/>
                <ant dir="${project.basedir}" target="${checks.target}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>integration</id>
      <activation>
        <property>
          <name>integration</name>
        </property>
      </activation>
      <properties>
        <checks.target>all</checks.target>
      </properties>
    </profile>
    <!-- The tools use the compiler's internals, so a newer JDK may break them. That must not stop an installation. -->
    <profile>
      <id>installing</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <checks.phase>none</checks.phase>
      </properties>
    </profile>
    <!-- "mvn compile -Dchecks" runs the checks without tests or packaging. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>checks</name>
        </property>
      </activation>
      <properties>
        <checks.phase>compile</checks.phase>
        <checks.target>check</checks.target>
      </properties>
    </profile>
  </profiles>
</project>
