@"%~dp0..\..\kafka-broker.exe" metadata-quorum %*
