@"%~dp0..\..\kafka-broker.exe" --require-server streams-application-reset %*
