@"%~dp0..\..\kafka-broker.exe" delegation-tokens %*
