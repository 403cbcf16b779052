<?xml version="1.0" encoding="UTF-8"?>
<!--
  Everything goes to standard error. LOCKSTEP_LOG sets the level: ERROR, WARN, INFO, DEBUG.
  Some of it was chosen by others: a message is one line, and what follows it are lines of a stack.
-->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}: %replace(%msg){'[\p{Cntrl}]+', ' '}%n%replace(%ex){'\n(?!\tat |\t\.\.\. |\tSuppressed|Caused by|$)', ' '}%nopex</pattern>
    </encoder>
  </appender>
  <root level="${LOCKSTEP_LOG:-WARN}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
