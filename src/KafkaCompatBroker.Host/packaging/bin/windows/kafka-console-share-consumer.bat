@"%~dp0..\..\kafka-broker.exe" console-share-consumer %*
