@"%~dp0..\..\kafka-broker.exe" streams-application-reset %*
