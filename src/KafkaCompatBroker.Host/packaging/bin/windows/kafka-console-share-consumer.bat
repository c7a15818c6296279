@"%~dp0..\..\kafka-broker.exe" --require-server console-share-consumer %*
