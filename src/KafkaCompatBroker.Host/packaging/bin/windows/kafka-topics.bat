@"%~dp0..\..\kafka-broker.exe" topics %*
