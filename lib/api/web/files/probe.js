/* Generated from lib/api/web/page by "deno task fix". Do not edit. */
addEventListener("message",async({data:e,ports:[s]})=>{let t=AbortSignal.timeout(3e3),o=fetch(e,{mode:"no-cors",cache:"no-store",signal:t});s?.postMessage(await o.then(()=>!0,()=>!1))});
