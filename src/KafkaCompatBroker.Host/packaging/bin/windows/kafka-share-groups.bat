@"%~dp0..\..\kafka-broker.exe" share-groups %*
