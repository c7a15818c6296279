@"%~dp0..\..\kafka-broker.exe" --require-server delete-records %*
