@"%~dp0..\..\kafka-broker.exe" --require-server broker-api-versions %*
