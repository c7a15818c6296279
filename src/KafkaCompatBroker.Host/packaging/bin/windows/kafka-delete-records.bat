@"%~dp0..\..\kafka-broker.exe" delete-records %*
