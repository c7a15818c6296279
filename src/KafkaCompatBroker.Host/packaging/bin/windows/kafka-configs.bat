@"%~dp0..\..\kafka-broker.exe" configs %*
