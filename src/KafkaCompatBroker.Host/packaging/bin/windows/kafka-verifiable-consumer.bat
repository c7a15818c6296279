@"%~dp0..\..\kafka-broker.exe" verifiable-consumer %*
