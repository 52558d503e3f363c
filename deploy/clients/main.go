// Sends a phone number and a login with the client that OpenAPI Generator has made in the folder `edge`
// (docs/backends/connect.md).
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"example.org/service/edge"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func reply[T any](value T, _ *http.Response, err error) T {
	return must(value, err)
}

func main() {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(must(os.ReadFile("bailiwick-dev/tls/authority.pem")))
	own := must(tls.LoadX509KeyPair("bailiwick-dev/tls/backend-1.pem", "bailiwick-dev/tls/backend-1.key"))
	config := edge.NewConfiguration()
	config.Servers = edge.ServerConfigurations{{URL: "https://127.0.0.1:7400"}}
	config.HTTPClient = &http.Client{Timeout: time.Minute, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: authorities, Certificates: []tls.Certificate{own}},
	}}
	api, background := edge.NewAPIClient(config).DefaultAPI, context.Background()

	// NewNullableString(nil) says that the account no longer has a number.
	number := edge.NewNullableString(edge.PtrString("+4915112345670"))
	rows := edge.NewPutNumbers([]edge.NumberInput{*edge.NewNumberInput("account-4713", *number, "DE", time.Now())})
	fmt.Println(reply(api.PutNumbers(background).PutNumbers(*rows).Execute()).Results[0].Status)

	login := edge.NewIpRecord("account-4713", *edge.NewIpInput("192.0.2.7", "login", time.Now(), "tcp"))
	login.Ip.SetPort(51234)
	login.SetResidence("DE")
	login.SetId(strings.TrimSpace(string(must(os.ReadFile("/proc/sys/kernel/random/uuid")))))
	records := edge.NewPutRecords([]edge.RecordInput{edge.IpRecordAsRecordInput(login)})
	fmt.Println(reply(api.PutRecords(background).PutRecords(*records).Execute()).Results[0].Status)
}
