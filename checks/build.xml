<?xml version="1.0" encoding="UTF-8"?>
<!--
  Run by checks/pom.xml, which supplies the class paths. Each tool runs once for all modules,
  because starting it takes longer than checking a module.
-->
<project name="checks" default="check">
  <property name="root" location=".."/>
  <property name="out" location="target/checks"/>
  <property name="programs" location="src/main/java/dev/lockstep/checks"/>

  <!-- A tool's output becomes the failure message, so that "mvn -q" shows it too. -->
  <macrodef name="run">
    <attribute name="failure"/>
    <element name="command" implicit="true"/>
    <sequential>
      <local name="exit"/>
      <local name="output"/>
      <exec executable="${java.home}/bin/java" dir="${out}" resultproperty="exit" outputproperty="output">
        <arg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
        <arg value="-classpath"/>
        <arg path="${tools}"/>
        <command/>
      </exec>
      <fail message="@{failure}${line.separator}${output}">
        <condition>
          <isfailure code="${exit}"/>
        </condition>
      </fail>
    </sequential>
  </macrodef>

  <target name="all" depends="slowest-tests,check"/>

  <target name="slowest-tests">
    <exec executable="${java.home}/bin/java" failonerror="true" taskname="tests">
      <arg line="-XX:TieredStopAtLevel=1"/>
      <arg value="-classpath"/>
      <arg path="${tools}"/>
      <arg file="${programs}/SlowestTests.java"/>
      <arg file="${root}"/>
      <arg value="${checks.began}"/>
    </exec>
  </target>

  <target name="check" depends="inputs">
    <parallel>
      <antcall target="error-prone"/>
      <antcall>
        <target name="checkstyle"/>
        <target name="api"/>
      </antcall>
    </parallel>
  </target>

  <target name="inputs" unless="selected">
    <property name="selected" value="true"/>
    <delete dir="${out}"/>
    <mkdir dir="${out}/classes"/>
    <run failure="Cannot select the files to check:">
      <arg file="${programs}/SelectInputs.java"/>
      <arg file="${root}"/>
      <arg file="${out}"/>
    </run>
  </target>

  <target name="checkstyle" depends="inputs">
    <taskdef resource="com/puppycrawl/tools/checkstyle/ant/checkstyle-ant-task.properties"
             classpath="${tools}"/>
    <checkstyle config="${basedir}/checkstyle.xml">
      <fileset dir="${root}" includesfile="${out}/new-sources.txt"/>
      <formatter type="plain" usefile="false"/>
    </checkstyle>
  </target>

  <!-- Compiles the new main sources a second time, and discards the classes. -->
  <target name="error-prone" depends="inputs">
    <property name="error-prone.options" value="
        -XepDisableAllWarnings
        -Xep:NullAway:ERROR
        -Xep:RequireExplicitNullMarking:ERROR
        -Xep:DefaultCharset:ERROR
        -Xep:Finally:ERROR
        -Xep:IntLongMath:ERROR
        -Xep:JavaTimeDefaultTimeZone:ERROR
        -Xep:MissingOverride:ERROR
        -Xep:StreamResourceLeak:ERROR
        -Xep:StringCaseLocaleUsage:ERROR
        -Xep:SystemConsoleNull:ERROR
        -Xep:UnusedMethod:ERROR
        -Xep:WaitNotInLoop:ERROR
        -XepOpt:NullAway:OnlyNullMarked=true
        -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.*"/>
    <run failure="Error Prone or NullAway found faults:">
      <!-- The packages of the compiler that Error Prone uses, as for google-java-format. -->
      <arg value="@${root}/.mvn/jvm.config"/>
      <arg value="com.sun.tools.javac.Main"/>
      <arg line="--release 25 -encoding UTF-8 -proc:none -implicit:none -nowarn -Xmaxerrs 1000"/>
      <arg line="-XDcompilePolicy=simple --should-stop=ifError=FLOW"/>
      <arg value="-Xplugin:ErrorProne ${error-prone.options}"/>
      <arg value="-processorpath"/>
      <arg path="${tools}"/>
      <arg value="-classpath"/>
      <arg path="${modules}:${tools}"/>
      <arg value="-d"/>
      <arg file="${out}/classes"/>
      <arg value="@${out}/new-main-sources.txt"/>
    </run>
  </target>

  <target name="current-jar" depends="inputs">
    <zip destfile="${out}/current.jar" compress="false">
      <mappedresources>
        <fileset dir="${root}" includesfile="${out}/class-files.txt"/>
        <regexpmapper from="^.*/target/classes/(.*)$" to="\1" handledirsep="true"/>
      </mappedresources>
    </zip>
  </target>

  <target name="api" depends="current-jar">
    <run failure="The API is not compatible with checks/api-baseline.jar:">
      <arg value="japicmp.JApiCmp"/>
      <arg value="--old"/>
      <arg file="api-baseline.jar"/>
      <arg value="--new"/>
      <arg file="${out}/current.jar"/>
      <arg value="--old-classpath"/>
      <arg path="${modules}"/>
      <arg value="--new-classpath"/>
      <arg path="${modules}"/>
      <arg line="--only-incompatible --no-annotations"/>
      <arg line="--error-on-binary-incompatibility --error-on-source-incompatibility"/>
    </run>
  </target>

  <target name="api-baseline" depends="current-jar">
    <run failure="Cannot write the baseline:">
      <arg file="${programs}/WriteApiBaseline.java"/>
      <arg file="${out}/current.jar"/>
      <arg file="api-packages.txt"/>
      <arg file="api-baseline.jar"/>
      <arg file="${root}"/>
    </run>
  </target>
</project>
