@echo %~nx0 runs Java code and is not part of this folder: use the one of the Apache Kafka download, https://kafka.apache.org/downloads, with bootstrap.servers pointing here. 1>&2
@exit /b 1
