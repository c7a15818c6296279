@"%~dp0..\..\kafka-broker.exe" get-offsets %*
