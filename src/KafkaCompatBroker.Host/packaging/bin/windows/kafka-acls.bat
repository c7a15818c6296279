@"%~dp0..\..\kafka-broker.exe" acls %*
