@"%~dp0..\..\kafka-broker.exe" verifiable-share-consumer %*
