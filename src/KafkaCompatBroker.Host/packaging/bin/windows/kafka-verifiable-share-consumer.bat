@"%~dp0..\..\kafka-broker.exe" --require-server verifiable-share-consumer %*
