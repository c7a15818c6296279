@"%~dp0..\..\kafka-broker.exe" consumer-groups %*
