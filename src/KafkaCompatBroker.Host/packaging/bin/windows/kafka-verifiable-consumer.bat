@"%~dp0..\..\kafka-broker.exe" --require-server verifiable-consumer %*
