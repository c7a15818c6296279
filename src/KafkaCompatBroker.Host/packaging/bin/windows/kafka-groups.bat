@"%~dp0..\..\kafka-broker.exe" groups %*
