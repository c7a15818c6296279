@"%~dp0..\..\kafka-broker.exe" features %*
