@"%~dp0..\..\kafka-broker.exe" --require-server delegation-tokens %*
