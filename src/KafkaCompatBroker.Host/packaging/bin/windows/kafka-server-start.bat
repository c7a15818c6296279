@echo off
rem Starts the node that a properties file describes. With LOG_DIR set, it also logs to server.log in that directory.
setlocal
if "%~1"=="" (
  echo USAGE: %~nx0 server.properties [--override property=value]*
  exit /b 1
)

rem A config directory that was taken over from Kafka keeps its log levels.
for %%f in (log4j2.yaml log4j2.properties log4j.properties) do (
  if not defined KAFKA_LOG4J_OPTS if exist "%~dp0..\..\config\%%f" set KAFKA_LOG4J_OPTS="-Dlog4j2.configurationFile=%~dp0..\..\config\%%f"
)

"%~dp0..\..\kafka-broker.exe" start %*
