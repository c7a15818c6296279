@"%~dp0..\..\kafka-broker.exe" --require-server share-groups %*
