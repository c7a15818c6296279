@"%~dp0..\..\kafka-broker.exe" metadata-shell %*
