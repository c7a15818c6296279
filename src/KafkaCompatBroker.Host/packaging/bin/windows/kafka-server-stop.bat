@echo off
rem Starts the controlled shutdown of every node in this logon session. Tools keep running.
"%~dp0..\..\kafka-broker.exe" stop %*
