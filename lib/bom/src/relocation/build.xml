<?xml version="1.0" encoding="UTF-8"?>
<!-- Writes POMs into the local repository that lead a module's earlier versions to the installed one. -->
<project name="relocation" default="relocate">
  <dirname property="templates" file="${ant.file.relocation}"/>

  <macrodef name="relocate">
    <attribute name="from"/>
    <sequential>
      <local name="earlier.version"/>
      <property name="earlier.version" value="@{from}"/>
      <copy file="${templates}/${lockstep.relocationPom}" overwrite="true" encoding="UTF-8"
            tofile="${settings.localRepository}/dev/lockstep/${project.artifactId}/@{from}/${project.artifactId}-@{from}.pom">
        <filterchain>
          <expandproperties/>
        </filterchain>
      </copy>
    </sequential>
  </macrodef>

  <target name="relocate">
    <!-- Releases 0.1 to 0.3. -->
    <relocate from="0.1.0-SNAPSHOT"/>
    <relocate from="0.4.0-SNAPSHOT"/>
    <relocate from="0.5.0-SNAPSHOT"/>
    <relocate from="0.6.0-SNAPSHOT"/>
  </target>
</project>
