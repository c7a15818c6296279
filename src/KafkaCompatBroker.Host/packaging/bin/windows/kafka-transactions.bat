@"%~dp0..\..\kafka-broker.exe" transactions %*
