@"%~dp0..\..\kafka-broker.exe" streams-groups %*
