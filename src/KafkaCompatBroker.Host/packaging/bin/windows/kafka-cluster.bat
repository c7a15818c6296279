@"%~dp0..\..\kafka-broker.exe" cluster %*
