"""Makes the proxy order its missing certificates at once. The program runs this on the control endpoint.

In: an empty JSON object.
Out: hasBalancer: the form of the ingress; missing if there is none. isRenewing: whether the proxy has just
    been restarted to renew a certificate.
"""

import json

from certificates.retry import FAILURES, find_ingress, local_proxy, retry_certificates
from checks.proxy import Proxy
from model.spec import ServiceSpec
from shared.progress import fail, run_step


def main(node: str) -> None:
    service = find_ingress(node)
    # A proxy that does not run yet orders its certificates when it starts.
    proxy = local_proxy(service) if service else None
    try:
        is_renewing = proxy is not None and retry_certificates(node, proxy, is_deployment=True)
    except FAILURES as error:
        fail(node, str(error))

    form = {"hasBalancer": not Proxy(ServiceSpec(service["Spec"])).is_direct} if service else {}
    print(json.dumps({**form, "isRenewing": is_renewing}))


run_step(main)
