@"%~dp0..\..\kafka-broker.exe" storage %*
